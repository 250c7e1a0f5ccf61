import jinja2

templates = jinja2.Environment(
    loader=jinja2.DictLoader({f"mail{n}": f"Mail {n} to {{{{ name }}}}" for n in range(5)}),
    bytecode_cache=jinja2.FileSystemBytecodeCache(),  # makes a temporary directory now, and writes to it in each run
    undefined=jinja2.StrictUndefined,
)


def work(n, fail):
    return templates.get_template(f"mail{n}").render({} if fail else {"name": "Jörg"})
