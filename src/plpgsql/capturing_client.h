#pragma once

#include <optional>
#include <vector>

#include "executor/expression/slices.h"
#include "portal/client.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

/// A Client that captures the result of a utility statement run by a function: the columns, the first two rows, and the
/// row count. Rejects COPY.
class CapturingClient : public Client {
  public:
    static constexpr std::size_t kMax = 2;

    Status describe_rows(std::span<const ResultField> described,
                         std::span<const ValueFormat>) override {
        fields.clear();
        for (const ResultField& field : described) fields.push_back({field.name, field.type});
        return {};
    }
    Status send_rows(const Chunk& chunk, std::span<const ValueFormat>) override {
        for (std::size_t at = 0; at < chunk.size && rows.size() < kMax; ++at)
            rows.push_back(row_of(chunk, at));
        count += chunk.size;
        return {};
    }
    Status complete(std::string_view) override { return {}; }
    Status empty_query() override { return {}; }
    void notice(const Diagnostic&) override {}
    void parameter_status(std::string_view, std::string_view) override {}
    Status begin_copy_in(bool, std::size_t) override { return refused(); }
    Result<std::optional<std::string_view>> read_copy_data() override { return refused(); }
    Status begin_copy_out(bool, std::size_t) override { return refused(); }
    Status send_copy_data(std::string_view) override { return refused(); }
    Status end_copy_out() override { return refused(); }

    std::vector<RowTypeField> fields;
    std::vector<std::vector<Value>> rows;
    std::uint64_t count = 0;

  private:
    static Error refused() {
        return {SqlState::kFeatureNotSupported, "cannot COPY to/from client in PL/pgSQL"};
    }
};

}  // namespace aerolith
