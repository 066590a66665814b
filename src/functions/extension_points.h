#pragma once

#include <span>
#include <vector>

#include "functions/function.h"

// Declares the code that extensions add to this layer. extensions/list.cpp defines these functions
// and the linker binds them, so a program registers nothing when it starts. All results refer to
// constants that are valid for the life of the process.
namespace aerolith {

namespace fts {
struct Template;
}

/// Returns the built-in functions that implement the SQL functions and operators of extensions.
std::vector<std::span<const FunctionSpec>> extension_functions();

/// Returns the text search templates of extensions.
std::span<const fts::Template* const> extension_templates();

}  // namespace aerolith
