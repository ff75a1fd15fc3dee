// The URLs that frameworks take for a server, as those that the server's own clients take.

/** The schemes of django-environ's `CACHE_URL`. */
const DJANGO_SCHEMES: readonly (readonly [RegExp, string])[] = [
  [/^rediscache:/, "redis:"],
  [/^(?:pymemcache|pylibmc):/, "memcached:"],
];

/** A Redis URL whose path is no database. For Symfony Messenger, it names a stream, a group and a consumer. */
const STREAM_URL = /^(rediss?:\/\/[^/?]+)\/(?!\d*(?:\?|$))[^?]*(?:\?(.*))?$/;
/** django-environ passes the options of a URL to django-redis, whose password is one of them. */
const DJANGO_OPTIONS = /^(rediss?:\/\/)([^?]*)\?((?:.*&)?client_class=.*)$/i;

/** @param name The variable that has the URL. */
export function toClientUrl(name: string, written: string): string {
  const url = DJANGO_SCHEMES.reduce((one, [scheme, plain]) => one.replace(scheme, plain), written);
  const [, server, options] = (/MESSENGER|TRANSPORT_DSN/.test(name) && STREAM_URL.exec(url)) || [];
  if (server) return `${server}/${new URLSearchParams(options).get("dbindex") ?? 0}`;
  const [, scheme, place, query] = DJANGO_OPTIONS.exec(url) ?? [];
  if (!scheme) return url;
  const password = new URLSearchParams(query?.replaceAll("+", "%2B").replace(/PASSWORD=/, "password=")).get("password");
  return `${scheme}${password ? `:${encodeURIComponent(password)}@` : ""}${place}`;
}
