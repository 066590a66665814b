#pragma once

#include <string_view>
#include <vector>

#include "functions/full_text/dictionaries/source.h"
#include "functions/function.h"

namespace aerolith {

/// What CREATE EXTENSION can make: SQL functions under the names that PostgreSQL's extension has,
/// which call built-in ones and are inlined; and a type with what belongs to it.
struct AvailableExtension {
    /// Stands for the extension's type, which gets its OID when it is made.
    static constexpr Oid kOwnType = 1;

    struct Function {
        std::string_view name;
        std::vector<Oid> arguments;
        Oid result = kInvalidOid;
        std::string_view expression;  // over $1, $2, ...; @extschema@ is the extension's schema
        Volatility volatility = Volatility::kImmutable;
        bool returns_set = false;
        bool strict = false;
        std::vector<std::string_view> columns = {};  // of a result that is a row of texts
    };
    struct Operator {
        std::string_view name;
        Oid left, right;
        Oid function;  // built in; takes the operands as they are
        Oid result = type_oid::kBool;
        std::string_view own_function = {};  // one of `functions` instead
        std::string_view commutator = {}, negator = {};
        std::string_view estimators = {};  // "eq": eqsel and eqjoinsel
    };
    /// Explicit, by one of `functions`.
    struct Conversion {
        Oid source, target;
        std::string_view function;
    };
    /// Of one argument, whose type its state and value have.
    struct Aggregate {
        std::string_view name;
        std::string_view transition;  // one of `functions`
    };

    /// All may read it.
    struct View {
        std::string_view name, query;
    };

    std::string_view name, version, comment;
    std::vector<Function> functions;
    std::string_view type = {};  // see TypeDescriptor::implementation; empty: it has none
    std::vector<Operator> operators = {};
    std::vector<CastSpec> casts = {};
    std::vector<Aggregate> aggregates = {};
    std::vector<Conversion> conversions = {};
    std::optional<fts::DictionarySource> dictionary = {};  // has the extension's name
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

}  // namespace aerolith
