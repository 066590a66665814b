#pragma once

#include "catalog/native_code.h"
#include "catalog/operator_classes/operator_class.h"

namespace aerolith {

/// An extension that is compiled into the server. CREATE EXTENSION creates its types, runs `prologue`, creates its
/// functions with their operators, and runs `script`. See docs/internals/adding-an-extension.md.
struct BuiltInExtension {
    std::string_view name, version, comment;
    bool trusted = true;  ///< the CREATE privilege on the database suffices to install it
    std::vector<std::string> required = {};  ///< the extensions that must be installed first
    std::vector<NativeType> types = {};
    std::string prologue = {};  ///< SQL that creates further types for `functions`
    std::vector<NativeFunction> functions = {};
    /// SQL for casts, aggregates, views and SQL functions. It runs as a superuser in a schema that other roles may
    /// control, so every call must be schema-qualified or match a member's argument types exactly.
    std::string script = {};
    std::vector<OperatorClass> operator_classes =
        {};  ///< `oid` and `extension` are filled in by list.cpp
    /// A schema that the extension creates for all its objects. The extension itself then belongs to pg_catalog, unless
    /// CREATE EXTENSION names another schema, and is not relocatable.
    std::string_view own_schema = {};
    std::string_view fixed_schema =
        {};  ///< the only schema in which the extension can be installed
};

/// Returns the extensions of list.def and added_extensions(), which live as long as the process.
std::span<const BuiltInExtension> built_in_extensions();
/// Returns the extensions that the layers above add. It must not change after the first call of built_in_extensions().
std::vector<BuiltInExtension (*)()>& added_extensions();

#define AEROLITH_EXTENSION(name) [[gnu::cold]] BuiltInExtension name##_extension();
#include "extensions/list.def"
#undef AEROLITH_EXTENSION

namespace fts {
struct Template;
extern const Template kIntegerTemplate, kUnaccentTemplate;
}  // namespace fts

}  // namespace aerolith
