#pragma once

#include <optional>

#include "storage/row_codec.h"
#include "types/vector.h"

namespace aerolith {

/// The few values that a column of varying length has in a segment, sorted by their bytes and NULL
/// behind them if there is one. Immutable.
class Dictionary {
  public:
    /// Appends one, and fills `codes`, one for each value. false: there are too many for it to pay.
    static bool write(std::span<const RowValue> values, std::vector<std::int64_t>& codes,
                      std::string& out);
    /// Takes from the front what write() has made.
    explicit Dictionary(std::string_view& bytes);

    std::optional<std::uint32_t> find(const RowValue& value) const;
    /// See Vector::seal_as_dictionary().
    const Vector& entries() const { return entries_; }

  private:
    Vector entries_;
    std::span<const std::string_view> sorted_;  // in entries_
};

}  // namespace aerolith
