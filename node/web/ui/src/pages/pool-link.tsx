// A link to the queues of a pool.
export function PoolLink({ name }: { name: string }) {
  return <a class="text mono" href={"/queues/" + encodeURIComponent(name)}>{name}</a>
}
