#pragma once

#include <span>

#include "common/oid.h"

// Declares the code that extensions add to this layer. extensions/list.cpp defines these functions
// and the linker binds them, so a program registers nothing when it starts. All results refer to
// constants that are valid for the life of the process.
namespace aerolith {

namespace fts {
struct Template;
}

/// Returns the text search templates of extensions.
std::span<const fts::Template* const> extension_templates();

/// Returns true for jsonb, and for the types of extensions whose values are converted to JSON like jsonb values.
bool is_stored_as_jsonb(Oid type);

}  // namespace aerolith
