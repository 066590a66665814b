#pragma once

#include "executor/spill/row_spool.h"

namespace aerolith {

/// Returns the exact bytes of the values, which distinguish equal values such as 1.0 and 1.00.
std::string pack_values(std::span<const Value> values);
/// Decodes the result of pack_values().
Result<std::vector<Value>> unpack_values(std::string_view bytes, std::span<const Type> types);

/// A target that passes every chunk to a function.
class ChunkVisitor final : public RowSink {
  public:
    using Visit = std::function<Status(const Chunk&)>;

    explicit ChunkVisitor(Visit visit) : visit_(std::move(visit)) {}
    Result<bool> push(Chunk& chunk) override {
        TRY(visit_(chunk));
        return true;
    }

  private:
    const Visit visit_;
};

/// Collects rows one at a time, for a plan to read as a CTE. Rows beyond work_mem are written to a temporary file.
class SpooledCte final : public CteSource {
  public:
    SpooledCte(std::vector<Type> types, ExecContext& context)
        : spool_(std::move(types), context.temp, context.settings.work_mem_bytes) {}

    /// REQUIRES: all() has not been called.
    Status add(std::span<const Value> row);
    std::uint64_t rows() const { return spool_.rows() + last_.size; }
    Result<const RowSpool*> all() override;

  private:
    RowSpool spool_;
    Chunk last_;
    bool is_finished_ = false;
};

}  // namespace aerolith
