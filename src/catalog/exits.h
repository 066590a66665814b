#pragma once

#include <optional>
#include <set>

#include "catalog/column_masks.h"

// The one list of the ways in which stored values leave a statement (exits.def). Column masks and the audit log both
// work from it. Code that lets values out adds an entry, and then does one of the following:
//  - the binder adds the columns to RelationAccess::selected or RelationAccess::disclosed;
//  - any other code calls disclose() or expose_rows() (ddl/access/disclose.h).
namespace aerolith {

enum class ValueExit : std::uint8_t {
#define EXIT(name, command, effect, action) k##name,
#include "catalog/exits.def"
#undef EXIT
};

/// What happens at an exit if a mask applies to the recipient.
enum class MaskEffect : std::uint8_t {
    kReplace,        ///< the binder substitutes the mask's value
    kOmitColumns,    ///< only the other columns leave
    kWithhold,       ///< no column of the table leaves, and the statement continues
    kRefuseColumns,  ///< the statement fails if a masked column would leave
    kRefuseTable,    ///< the statement fails
    kNone,           ///< nothing; the entry in exits.def gives the reason
};

/// Returns the command under which the audit log records the exit.
std::string_view exit_command(ValueExit exit);

/// Stored values that are about to leave a statement.
struct Disclosure {
    ValueExit exit = ValueExit::kQuery;
    RelationPtr table = nullptr;  ///< null if the values can come from any table
    std::optional<std::set<std::int16_t>> columns = std::nullopt;  ///< attnums; nullopt for all

    bool includes(std::int16_t column) const { return !columns || columns->contains(column); }
};

/// Applies the exit's MaskEffect for `recipients`. Removes the columns that must not leave, and returns whether any
/// remain. Fails with 42501 if the exit refuses; `action` then replaces the words from exits.def. The caller must report
/// the remaining columns to the audit log. REQUIRES: the effect is not kReplace.
Result<bool> apply_masks(Disclosure& disclosure, std::span<const Oid> recipients,
                         const AccessChecker& authority, std::string_view action = {});

/// Returns `columns` of `table`, and the columns whose values they reveal: the inputs of generated columns, also in
/// descendants, the key for ctid, and all columns for xmin.
std::set<std::int16_t> with_source_columns(const RelationDescriptor& table,
                                           std::set<std::int16_t> columns, const Catalog& catalog);

}  // namespace aerolith
