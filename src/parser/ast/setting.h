#pragma once

#include "parser/ast/expressions.h"
#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

enum class SetKind : std::uint8_t {
    kValue,    ///< SET name = values
    kDefault,  ///< SET name TO DEFAULT
    kCurrent,  ///< SET name FROM CURRENT
    kReset,    ///< RESET name
    kResetAll,
    kTransaction,  ///< SET TRANSACTION modes
    kSessionCharacteristics,
    kTransactionSnapshot,  ///< SET TRANSACTION SNAPSHOT 'id'; the id is in `values[0]`.
};

/// One value in a SET statement: a word, a string, a number, or INTERVAL '...' (in which case `type` is set).
struct SettingValue {
    const Constant* constant = nullptr;
    bool is_word = false;  ///< True for an identifier or keyword: on, utf8, "quoted name".
    const TypeName* type = nullptr;  ///< The type in SET TIME ZONE INTERVAL '...'; else null.
    int location = -1;
};

enum class IsolationLevel : std::uint8_t {
    kDefault,
    kReadUncommitted,
    kReadCommitted,
    kRepeatableRead,
    kSerializable
};

/// The transaction modes ISOLATION LEVEL, READ ONLY and DEFERRABLE. If a mode is repeated, the last occurrence wins.
struct TransactionModes {
    IsolationLevel isolation = IsolationLevel::kDefault;
    bool read_only_given = false;
    bool read_only = false;
    bool deferrable_given = false;
    bool deferrable = false;
    const Expr* as_of = nullptr;  ///< The time in AS OF SYSTEM TIME; null if omitted.
};

/// SET and RESET. The special forms SET NAMES, ROLE, SESSION AUTHORIZATION, TIME ZONE and SCHEMA are translated into
/// the settings client_encoding, role, session_authorization, timezone and search_path.
struct SetStatement : StatementOf<StatementKind::kSet> {
    SetKind set_kind = SetKind::kValue;
    bool is_local = false;
    std::string_view name;  ///< The setting's name in lower case, including any dots.
    List<SettingValue> values;
    TransactionModes modes;
};

struct AlterSystemStatement : StatementOf<StatementKind::kAlterSystem> {
    const SetStatement* set = nullptr;
};

struct ShowStatement : StatementOf<StatementKind::kShow> {
    std::string_view name;  ///< "all" for SHOW ALL.
};

struct SetConstraintsStatement : StatementOf<StatementKind::kSetConstraints> {
    List<RelationName> constraints;  ///< Empty for SET CONSTRAINTS ALL.
    bool deferred = false;
};

}  // namespace aerolith::ast
