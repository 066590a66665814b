#pragma once

#include <optional>

#include "storage/row_codec.h"
#include "types/vector.h"

namespace aerolith {

/// The few values that a column of varying length has in a segment, sorted by their bytes and NULL
/// behind them if there is one. Immutable.
class Dictionary {
  public:
    /// Also fills `codes`, one for each value. Nothing: there are too many for it to pay.
    static std::optional<Dictionary> of(std::span<const RowValue> values,
                                        std::vector<std::int64_t>& codes);

    std::optional<std::uint32_t> find(const RowValue& value) const;
    /// See Vector::seal_as_dictionary().
    const Vector& entries() const { return entries_; }

  private:
    Dictionary(std::span<const std::string_view> sorted, bool with_null);

    Vector entries_;
    std::span<const std::string_view> sorted_;  // in entries_
};

}  // namespace aerolith
