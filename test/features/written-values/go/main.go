// Prints one line of JSON for each type; see `Series` in fixtures.ts. Go computes the answers.
package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-redis/cache/v9"
)

type order[T any] struct {
	Note  string
	Field T `msgpack:"field"`
}

var words = []string{"gift", "sale", "bulk", "new", "fragile"}

// The notes give values that are stored as they are, that are compressed, and that have S2's repeats of each size.
var noteLengths = []int{0, 0, 0, 0, 5, 10, 20, 40, 100, 1_000, 5_000, 30_000}

// emit writes random values of one type. contents gives what a condition means by a value.
func emit[T any, C cmp.Ordered](name string, random func() T, contents func(T) []C) {
	client := cache.New(&cache.Options{})
	var values []T
	var stored, questions []map[string]any
	for _, length := range noteLengths {
		value := random()
		bytes, err := client.Marshal(order[T]{strings.Repeat("tea", length), value})
		if err != nil {
			panic(err)
		}
		values = append(values, value)
		stored = append(stored, map[string]any{"bytes": bytes})
	}
	for _, value := range values[:3] {
		operand := contents(value)[0]
		for order, operator := range []string{"<", "="} {
			count := 0
			for _, one := range values {
				if slices.ContainsFunc(contents(one), func(item C) bool { return cmp.Compare(item, operand) == order-1 }) {
					count++
				}
			}
			questions = append(questions, map[string]any{"operator": operator, "operand": fmt.Sprint(operand), "count": count})
		}
	}
	series := map[string]any{"writer": "go-redis", "type": name, "path": "field", "stored": stored, "questions": questions}
	if err := json.NewEncoder(os.Stdout).Encode(series); err != nil {
		panic(err)
	}
}

func itself[T any](value T) []T { return []T{value} }

func main() {
	seed, err := strconv.ParseInt(os.Args[1], 10, 64)
	if err != nil {
		panic(err)
	}
	random := rand.New(rand.NewSource(seed))
	word := func() string { return words[random.Intn(len(words))] }
	emit("int", func() int { return random.Intn(20_000) - 100 }, itself)
	emit("uint64", random.Uint64, itself)
	emit("float64", func() float64 { return float64(random.Intn(3_000)) / 10 }, itself)
	emit("string", word, itself)
	emit("slice", func() []string { return []string{word(), word()} }, func(items []string) []string { return items })
	emit("Time", func() time.Time { return time.Unix(1_760_000_000+random.Int63n(30_000_000), 0) }, func(at time.Time) []string {
		return []string{at.UTC().Format(time.RFC3339)}
	})
}
