#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "functions/full_text/dictionaries/source.h"
#include "functions/function.h"

namespace aerolith {

/// Describes an extension that CREATE EXTENSION can install. It consists of SQL functions, which have the same names as
/// in PostgreSQL's extension and are inlined into calls of built-in functions, and optionally a type with its
/// operators, casts and aggregates.
struct AvailableExtension {
    /// Placeholder for the OID of the extension's type, which is assigned when the extension is created.
    static constexpr Oid kExtensionType = 1;

    struct Function {
        std::string_view name;
        std::vector<Oid> arguments;
        Oid result = kInvalidOid;
        // The function body, in terms of $1, $2, ...; @extschema@ stands for the extension's schema.
        std::string_view expression;
        Volatility volatility = Volatility::kImmutable;
        bool returns_set = false;
        bool strict = false;
        // Column names, if the result is a row of text columns.
        std::vector<std::string_view> columns = {};
    };
    struct Operator {
        std::string_view name;
        Oid left, right;
        Oid function;  // Built-in function that is called with the unconverted operands.
        Oid result = type_oid::kBool;
        // If set, the name of the function in AvailableExtension::functions to call instead of `function`.
        std::string_view extension_function = {};
        std::string_view commutator = {}, negator = {};
        // Prefix of the selectivity estimators: "eq" means eqsel and eqjoinsel.
        std::string_view estimators = {};
    };
    /// An explicit cast, implemented by the function in AvailableExtension::functions that `function` names.
    struct Conversion {
        Oid source, target;
        std::string_view function;
    };
    /// An aggregate of one argument. Its state and its result have the argument's type.
    struct Aggregate {
        std::string_view name;
        std::string_view transition;  // name of an entry of `functions`
    };

    /// A view that every user may read.
    struct View {
        std::string_view name, query;
    };

    std::string_view name, version, comment;
    std::vector<Function> functions;
    // The type that the extension defines, as in TypeDescriptor::implementation. Empty if there is none.
    std::string_view type = {};
    std::vector<Operator> operators = {};
    std::vector<CastSpec> casts = {};
    std::vector<Aggregate> aggregates = {};
    std::vector<Conversion> conversions = {};
    // A text search dictionary, named after the extension.
    std::optional<fts::DictionarySource> dictionary = {};
    std::vector<View> views = {};
};

AvailableExtension bloom_extension();
AvailableExtension btree_gin_extension();
AvailableExtension btree_gist_extension();
AvailableExtension unaccent_extension();
AvailableExtension pg_stat_statements_extension();
AvailableExtension pg_trgm_extension();
AvailableExtension pgcrypto_extension();
AvailableExtension uuid_ossp_extension();

// The built-in functions and the text search template that implement these extensions.
std::span<const FunctionSpec> crypto_functions();
std::span<const FunctionSpec> unaccent_functions();
std::span<const FunctionSpec> uuid_functions();
namespace fts {
struct Template;
extern const Template kUnaccentTemplate;
}  // namespace fts

}  // namespace aerolith
