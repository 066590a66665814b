#pragma once

#include <deque>

#include "executor/operators/operator.h"
#include "executor/parallel/crew.h"
#include "session/client.h"
#include "session/copy/copy_encoder.h"

namespace aerolith {

/// Writes pushed rows to the client as a COPY TO stream, one message each: clients that read row by row
/// expect that. Of many rows other threads make the texts, while this one reads and sends.
class CopyWriter final : public RowSink {
  public:
    CopyWriter(Client& client, CopyOptions options, std::vector<CopyColumn> columns,
               const FormatSettings& format);
    void set_crew(const Crew& crew);
    Status begin();
    Result<bool> push(Chunk& chunk) override;
    Status end();
    std::uint64_t rows() const { return rows_; }

  private:
    /// A chunk that another thread encodes, as far as that takes little memory.
    struct Batch {
        Chunk chunk;
        CopyEncoder encoder;
        std::vector<std::size_t> ends = {};  // of its rows in the encoder
        std::optional<CrewTask> task = {};

        Status encode();
    };

    Status send_rows(const Chunk& chunk, std::size_t from);
    Status send_batches(std::size_t left);

    Client& client_;
    const CopyOptions options_;
    const std::vector<CopyColumn> columns_;
    const FormatSettings format_;  // a copy, as other threads read it
    CopyEncoder encoder_;
    std::optional<CopyEncoder> spare_;  // of the last batch, with its memory
    Crew crew_;
    std::uint64_t rows_ = 0;
    std::deque<std::unique_ptr<Batch>> batches_;
};

}  // namespace aerolith
