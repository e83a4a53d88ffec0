import sys
import urllib.request

if sys.argv[1] == "buy":
    assert urllib.request.urlopen("http://seats:8000/a1", b"", 5).read() == b"north"
sold = urllib.request.urlopen("http://seats:8000/", None, 5).read().split()
assert len(sold) == len(set(sold)), "a seat was sold twice"
