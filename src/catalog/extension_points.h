#pragma once

#include <span>
#include <string_view>
#include <vector>

// Declares the code that extensions add to this layer. extensions/list.cpp defines these functions
// and the linker binds them, as with functions/extension_points.h.
namespace aerolith {

struct NativeFunction;
struct NativeType;
struct OperatorClass;

/// Returns the operator classes of all built-in extensions.
std::span<const OperatorClass* const> extension_operator_classes();
/// Returns the native functions of all built-in extensions.
std::vector<const NativeFunction*> extension_functions();
/// Returns the base type with this name, or null if no built-in extension defines it.
const NativeType* find_extension_type(std::string_view name);

}  // namespace aerolith
