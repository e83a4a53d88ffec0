#!/usr/bin/env -S python3 -B
"""xapian_set.py DIRECTORY: a set in Xapian, for the workload g-set. It needs Debian's python3-xapian."""
import sys
from collections.abc import Iterable

import store_node
import xapian


class XapianSet:
    def __init__(self, directory: str) -> None:
        self.database = xapian.WritableDatabase(f"{directory}/db", xapian.DB_CREATE_OR_OPEN)

    def put(self, key: int, value: bytes) -> None:
        document = xapian.Document()
        document.set_data(value)
        document.add_term(f"t{key}")
        self.database.replace_document(key + 1, document)  # The number of a document is at least 1.
        self.database.commit()

    def items(self) -> Iterable[tuple[int, bytes]]:
        numbers = [posting.docid for posting in self.database.postlist("")]
        return [(number - 1, self.database.get_document(number).get_data()) for number in numbers]


store_node.run(XapianSet(sys.argv[1]), xapian.Error)
