// What is wrong with a log, in words: one example of each kind, with the operations that show it.
#pragma once

#include <string>

#include "bruit/checkers/first_example.h"
#include "bruit/checkers/kafka/kafka.h"
#include "bruit/checkers/paragraphs.h"

namespace bruit::workbench::kafka {

// Empty for a valid history.
Paragraphs paragraphs_of(const KafkaCheck& check, FirstExample& example);
// Their text.
std::string in_words(const KafkaCheck& check);

}  // namespace bruit::workbench::kafka
