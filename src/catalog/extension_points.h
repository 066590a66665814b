#pragma once

#include <memory>
#include <span>

#include "catalog/type_descriptor.h"
#include "types/type_info.h"

// Declares the code that extensions add to this layer. extensions/list.cpp defines these functions
// and the linker binds them, as with functions/extension_points.h.
namespace aerolith {

struct OperatorClass;

/// Returns the operator classes that extensions implement for inverted indexes.
std::span<const OperatorClass* const> extension_operator_classes();

/// Creates the implementation of a base type that CREATE EXTENSION has defined.
/// REQUIRES: `type.implementation` names the type of an available extension.
std::unique_ptr<TypeInfo> make_extension_type(const TypeDescriptor& type);

}  // namespace aerolith
