// A value that came back as another kind of JSON: 3 was broadcast, and "3" or 3.0 is listed.
#pragma once

#include <optional>
#include <string>

#include "bruit/checkers/history/history.h"

namespace bruit::workbench {

// The element that is `element` written as another kind, if reads list one: "3" for 3.
std::optional<ElementId> listed_as(const ElementTable& elements, ElementId element);

// Whether it is a list itself, as if somebody had answered [[1, 2]].
bool is_list(const ElementTable& elements, ElementId element);

// Of an element that nobody had added: `"3" is a string; the number 3 was sent.` Empty if there is
// no such element.
std::string mistaken_kind(const ElementTable& elements, ElementId listed);

}  // namespace bruit::workbench
