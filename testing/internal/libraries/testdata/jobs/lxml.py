from lxml import etree

parser = etree.XMLParser(remove_blank_text=True)
total = etree.XPath("sum(//line/@amount)")


def work(n, fail):
    text = f'<order> <line amount="{n}"/> <line amount="2"/> </order>'
    return total(etree.fromstring(text[:-3] if fail else text, parser))
