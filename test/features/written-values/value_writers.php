<?php
// Prints one line of JSON for each writer and type; see `Series` in fixtures.ts. PHP computes the answers.
namespace App;

require 'Symfony/Component/Cache/autoload.php';
require 'Carbon/autoload.php';
require 'Illuminate/Collections/autoload.php';
require 'Doctrine/Common/Collections/autoload.php';

use Symfony\Component\Cache\Adapter\AbstractAdapter;
use Symfony\Component\Cache\Marshaller\DefaultMarshaller;
use Symfony\Component\Cache\Marshaller\DeflateMarshaller;
use Symfony\Component\Cache\Marshaller\MarshallerInterface;

mt_srand((int) $argv[1]);
const WORDS = ['gift', 'sale', 'bulk', 'new', 'fragile'];

enum Status { case Open; case Paid; case Shipped; }
enum Size: int { case Small = 1; case Large = 2; }

class Order {
    // The value occurs twice, so that PHP writes an object's second occurrence as a reference.
    public function __construct(protected mixed $first, private mixed $field) {}
}

/** Keeps what Symfony's adapters would send to Redis. */
class Recorder extends AbstractAdapter {
    public string $stored;
    public function __construct(private MarshallerInterface $marshaller) { parent::__construct(); }
    protected function doFetch(array $ids): iterable { return []; }
    protected function doHave(string $id): bool { return false; }
    protected function doClear(string $namespace): bool { return true; }
    protected function doDelete(array $ids): bool { return true; }
    protected function doSave(array $values, int $lifetime): bool {
        $this->stored = current($this->marshaller->marshall($values, $failed));
        return true;
    }
}

function cached(MarshallerInterface $marshaller): \Closure {
    return function ($value) use ($marshaller) {
        $cache = new Recorder($marshaller);
        $cache->get('k', function ($item) use ($value) {
            if (mt_rand(0, 3)) $item->expiresAfter(3000);
            return $value;
        });
        return $cache->stored;
    };
}

function some(callable $make, ...$edges): array {
    return [...$edges, ...array_map($make, range(count($edges), 11))];
}

function word(): string { return WORDS[mt_rand(0, 4)]; }

function words(callable $make): array { return some(fn () => $make([word(), word(), word()])); }

function times(string $class, string $zone): array {
    return some(fn () => (new $class('@' . mt_rand(1_762_000_000, 1_790_000_000) . '.250'))->setTimezone(new \DateTimeZone($zone)));
}

/** What a condition means by a value. */
function contents($value): array {
    if ($value instanceof \DateTimeInterface) return [gmdate('Y-m-d\TH:i:s', $value->getTimestamp()) . '.250Z'];
    if ($value instanceof \UnitEnum) return [$value->name];
    return is_iterable($value) ? array_values(iterator_to_array($value)) : [$value];
}

function queue(array $items): \SplQueue {
    $queue = new \SplQueue();
    foreach ($items as $item) $queue[] = $item;
    return $queue;
}

$types = [
    'int' => some(fn () => mt_rand(0, 20_000), 0, -1, 2 ** 40),
    'float' => some(fn () => mt_rand(0, 3_000) / 4 + 0.125),
    'string' => some(fn () => word()),
    'enum' => some(fn () => Status::cases()[mt_rand(0, 2)]),
    'backed enum' => some(fn () => Size::cases()[mt_rand(0, 1)]),
    'DateTime in UTC' => times(\DateTime::class, 'UTC'),
    'DateTimeImmutable in Berlin' => times(\DateTimeImmutable::class, 'Europe/Berlin'),
    'DateTime with an offset' => times(\DateTime::class, '-03:30'),
    'DateTime with an abbreviation' => times(\DateTime::class, 'CEST'),
    'Carbon' => times(\Carbon\CarbonImmutable::class, 'Asia/Shanghai'),
    'list' => words(fn ($items) => $items),
    'array_unique' => words(fn ($items) => array_unique([$items[0], ...$items])),
    'array_filter' => words(fn ($items) => array_filter(['', ...$items])),
    'ArrayObject' => words(fn ($items) => new \ArrayObject($items)),
    'SplQueue' => words(queue(...)),
    'SplFixedArray' => words(\SplFixedArray::fromArray(...)),
    'Collection of Laravel' => words(fn ($items) => (new \Illuminate\Support\Collection(['', ...$items]))->filter()),
    'ArrayCollection of Doctrine' => words(fn ($items) => new \Doctrine\Common\Collections\ArrayCollection($items)),
];

$writers = [
    'php' => ['serialize' => serialize(...), 'igbinary' => igbinary_serialize(...)],
    'symfony' => [
        'serialize' => cached(new DefaultMarshaller(false)),
        'igbinary' => cached(new DefaultMarshaller(true)),
        'deflate' => cached(new DeflateMarshaller(new DefaultMarshaller(true))),
    ],
];

foreach ($types as $type => $values) {
    $questions = [];
    foreach (array_slice($values, 0, 3) as $value) {
        $operand = contents($value)[0];
        foreach (['=' => 0, '<' => -1] as $operator => $order) {
            $holds = fn ($one) => in_array($order, array_map(fn ($item) => $item <=> $operand, contents($one)));
            $questions[] = ['operator' => $operator, 'operand' => "$operand", 'count' => count(array_filter($values, $holds))];
        }
    }
    $sum = is_int($values[0]) || is_float($values[0]) ? ['sum' => (string) array_sum($values)] : [];
    foreach ($writers as $writer => $serializers)
        foreach ($serializers as $name => $write) {
            $stored = array_map(fn ($value) => ['bytes' => base64_encode($write(new Order($value, $value)))], $values);
            echo json_encode(['writer' => $writer, 'type' => "$type by $name", 'path' => 'field', 'stored' => $stored, 'questions' => $questions] + $sum), "\n";
        }
}
