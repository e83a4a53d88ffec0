// What is wrong with a log, in words: one example of each kind, with the operations that show it.
#pragma once

#include <string>

#include "bruit/workbench/check/first_example.h"
#include "bruit/workbench/check/kafka/kafka.h"
#include "bruit/workbench/check/paragraphs.h"

namespace bruit::workbench::kafka {

// Empty for a valid history.
Paragraphs paragraphs_of(const KafkaCheck& check, FirstExample& example);
// Their text.
std::string in_words(const KafkaCheck& check);

}  // namespace bruit::workbench::kafka
