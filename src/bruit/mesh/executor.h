// Runs a mesh member on the caller's Boost.Asio event loop.
#pragma once

#include <boost/asio/io_context.hpp>

#include "bruit/mesh/mesh.h"

namespace bruit::mesh {

// Starts a member on `context`, which one thread runs and which outlives the Mesh. The member keeps
// the context busy until the Mesh is destroyed. Only the journal and name resolution use other
// threads. mesh.h states the rules for calls. Throws Error.
Mesh start_on(boost::asio::io_context& context, Options options);

}  // namespace bruit::mesh
