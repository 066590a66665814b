#pragma once

#include "catalog/descriptors.h"

namespace aerolith {

struct FunctionParameter {
    std::string name;
    Oid type = kInvalidOid;
    char mode =
        'i';  // pg_proc.proargmodes: i in, o out, b both, v variadic, t column of the result
    StoredTree default_value;

    bool is_input() const { return mode == 'i' || mode == 'b' || mode == 'v'; }
    bool is_output() const { return mode == 'o' || mode == 'b' || mode == 't'; }
};

/// How an aggregate comes from its rows to its value.
struct AggregateMethod {
    Oid state = kInvalidOid;             // its type
    std::optional<std::string> initial;  // as text; nullopt: NULL
    Oid transition = kInvalidOid;        // gives the next state, of a state and a row
    Oid inverse = kInvalidOid;           // takes a row out again
    Oid final = kInvalidOid;             // gives the value; invalid: that is the state
    bool final_extra = false;            // it also takes a NULL for each argument
    char final_modify = 'r';             // pg_aggregate.aggfinalmodify
    std::int32_t space = 0;              // pg_aggregate.aggtransspace
};

/// What CREATE AGGREGATE was given. All but `plain` are other ways to the same value, which are kept
/// for dumps.
struct AggregateDefinition {
    AggregateMethod plain, moving;
    Oid combine = kInvalidOid;
    Oid sort_operator = kInvalidOid;
};

/// A function, procedure or aggregate that somebody has made.
struct FunctionDescriptor : ObjectHead {
    static constexpr char kClass = 'f';    // on disk: never change
    static constexpr Oid kCatalog = 1255;  // pg_proc

    char kind = 'f';  // pg_proc.prokind: f function, p procedure, a aggregate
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
    std::vector<StoredTree> statements;  // of a SQL-standard body; RETURN x is SELECT x
    std::optional<AggregateDefinition> aggregate;

    /// Sets what all aggregates have alike.
    AggregateDefinition& make_aggregate();
    std::vector<Oid> input_types() const;
    /// OUT, INOUT and TABLE parameters, whose values make the result.
    std::vector<FunctionParameter> outputs() const;
    /// Beside the types of its parameters and result.
    std::vector<Oid> needs() const;
    /// Returns the parameter defaults and the statements of a SQL-standard body.
    std::vector<StoredTree> trees() const;
};

}  // namespace aerolith
