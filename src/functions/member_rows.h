#pragma once

#include "functions/function.h"

namespace aerolith {

/// Implements SetFunctionSpec::open_batch for a strict function that returns a row for each member of its only argument,
/// such as unnest(). `Members` has these methods:
///
///   Status start(std::string_view container);  // checks the argument
///   Result<bool> next(Chunk& out);             // sets the row `out.size`; returns false at the end
///
/// The rows may point into the container.
template <class Members>
class MemberRows final : public BatchSetSource {
  public:
    static std::unique_ptr<BatchSetSource> open(EvalContext&, std::vector<Vector> arguments,
                                                std::size_t count) {
        return std::make_unique<MemberRows>(std::move(arguments[0]), count);
    }
    MemberRows(Vector containers, std::size_t count)
        : containers_(std::move(containers)), count_(count) {}

    Status next(Chunk& out, Selection& calls) override {
        for (Vector& column : out.columns) column.keep_alive(containers_);
        // The rows before an error may be all that the caller needs.
        if (failure_.ok()) failure_ = fill(out, calls);
        return out.size > 0 ? Status() : std::move(failure_);
    }

  private:
    Status fill(Chunk& out, Selection& calls) {
        const VectorView containers = containers_.view();
        while (out.size < kVectorSize) {
            if (is_started_ && TRY(members_.next(out))) {
                ++out.size;
                calls.push_back(next_call_ - 1);
                continue;
            }
            is_started_ = false;
            if (next_call_ == count_) break;
            is_started_ = !containers.is_null(next_call_++);
            if (is_started_) TRY(members_.start(containers.get<std::string_view>(next_call_ - 1)));
        }
        return {};
    }

    const Vector containers_;
    const std::size_t count_;
    Members members_;
    std::uint32_t next_call_ = 0;
    bool is_started_ = false;
    Status failure_;
};

}  // namespace aerolith
