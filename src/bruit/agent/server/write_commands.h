// PUBLISH, SPUBLISH and XADD: the commands that add a value to a batch.
#pragma once

#include "bruit/agent/server/command.h"

namespace bruit::agent {

StagedReply stage_publish(Stage& stage, Arguments arguments);
StagedReply stage_spublish(Stage& stage, Arguments arguments);
StagedReply stage_xadd(Stage& stage, Arguments arguments);

}  // namespace bruit::agent
