#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"

namespace aerolith {

struct FunctionParameter {
    std::string name;
    Oid type = kInvalidOid;
    /// pg_proc.proargmodes: i IN, o OUT, b INOUT, v VARIADIC, t a column of RETURNS TABLE.
    char mode = 'i';
    StoredTree default_value;

    bool is_input() const { return mode == 'i' || mode == 'b' || mode == 'v'; }
    bool is_output() const { return mode == 'o' || mode == 'b' || mode == 't'; }
};

/// The state type and support functions that compute an aggregate.
struct AggregateMethod {
    Oid state = kInvalidOid;             // the type of the state
    std::optional<std::string> initial;  // the initial state as text; nullopt means NULL
    Oid transition = kInvalidOid;        // computes the next state from a state and a row
    Oid inverse = kInvalidOid;           // removes a row from the state
    Oid final = kInvalidOid;             // computes the result; invalid: the state is the result
    bool final_extra = false;            // `final` also takes a NULL for each argument
    char final_modify = 'r';             // pg_aggregate.aggfinalmodify
    char ordered_kind = 0;               // o ordered-set, h hypothetical-set, 0 neither
    std::uint8_t direct_count =
        0;                   // the leading arguments that go to `final` instead of `transition`
    std::int32_t space = 0;  // pg_aggregate.aggtransspace
};

/// The options of CREATE AGGREGATE. The combine function and the sort operator would give the same result as `plain`,
/// and are kept only for pg_dump.
struct AggregateDefinition {
    AggregateMethod plain, moving;
    Oid combine = kInvalidOid;
    Oid sort_operator = kInvalidOid;
};

/// A user-defined function, procedure or aggregate.
struct FunctionDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'f';
    static constexpr Oid kCatalog = 1255;  // pg_proc

    char kind = 'f';  // pg_proc.prokind: f function, p procedure, a aggregate, w window function
    std::string language;
    std::vector<FunctionParameter> parameters;
    Oid result = kInvalidOid;
    bool returns_set = false;
    char volatility = 'v';  // pg_proc.provolatile: i, s, v
    bool strict = false;
    bool security_definer = false;
    bool leakproof = false;
    char parallel = 'u';  // pg_proc.proparallel
    float cost = 100;
    float rows = 0;
    std::vector<std::string> settings;  // SET clauses, "name=value"
    std::string body;                   // empty for a SQL-standard body
    /// The form of a SQL-standard body: r RETURN, a BEGIN ATOMIC; 0 if the body is a string.
    char standard_body = 0;
    /// The LanguageDescriptor that the definition names, if any. `language` is then "plpgsql".
    Oid user_language = kInvalidOid;
    Oid support = kInvalidOid;    ///< the planner support function; only shown and dumped
    std::vector<Oid> transforms;  ///< the TransformDescriptor of each TRANSFORM FOR TYPE clause
    // The statements of a SQL-standard body. RETURN x is stored as SELECT x.
    std::vector<StoredTree> statements;
    std::optional<AggregateDefinition> aggregate;

    /// Turns this descriptor into an aggregate, setting the fields common to all aggregates, and returns its empty
    /// definition.
    AggregateDefinition& make_aggregate();
    std::vector<Oid> input_types() const;
    /// Returns the OUT, INOUT and TABLE parameters, which form the result.
    std::vector<FunctionParameter> outputs() const;
    /// Returns the objects that the function depends on, other than its parameter and result types.
    std::vector<Oid> needs() const;
    /// Returns the parameter defaults and the statements of a SQL-standard body.
    std::vector<StoredTree> trees() const;
    void visit_oids(auto&& visit) {
        visit(parameters, result, statements, aggregate, user_language, support, transforms);
    }
    void map_fields(auto& mapper) {
        STORED_FIELD(kind), STORED_FIELD(language), STORED_FIELD(parameters);
        STORED_FIELD(result), STORED_FIELD(returns_set), STORED_FIELD(volatility);
        STORED_FIELD(strict), STORED_FIELD(security_definer), STORED_FIELD(leakproof);
        STORED_FIELD(parallel), STORED_FIELD(cost), STORED_FIELD(rows);
        STORED_FIELD(settings), STORED_FIELD(body), STORED_FIELD(standard_body);
        STORED_FIELD(statements), STORED_FIELD(aggregate), STORED_FIELD(user_language);
        STORED_FIELD(support), STORED_FIELD(transforms);
    }
};

}  // namespace aerolith
