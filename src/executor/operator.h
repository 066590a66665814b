#pragma once

#include <memory>

#include "executor/context.h"
#include "planner/nodes/node.h"

namespace aerolith {

/// Receives the rows that an operator produces. It may modify the chunk and keep its vectors, whose buffers are
/// reference-counted.
class PushTarget {
  public:
    virtual ~PushTarget() = default;
    /// Consumes a chunk. Returns false if no more rows are needed; the producer then stops without an error.
    virtual Result<bool> push(Chunk& chunk) = 0;
    /// Returns a lower bound, at least 1, on the number of further rows that the target will consume if they exist. The
    /// producer may process that many rows in one batch without doing unneeded work.
    virtual std::uint64_t wanted() const { return 1; }
    /// Offers the next `rows` rows without their values, which may be costly to read. Returns how many of them, from
    /// the first on, the target has consumed that way, as OFFSET does. The producer pushes the others.
    virtual std::size_t skip(std::size_t /*rows*/) { return 0; }
};

/// A target that consumes all rows.
class RowSink : public PushTarget {
  public:
    std::uint64_t wanted() const override { return UINT64_MAX; }
};

/// Executes one plan node by pushing its rows, chunk by chunk, to a target. A blocking operator (sort, hash) runs its
/// child into its own sink. run() may be called repeatedly; each run restarts with the current correlation parameters.
class Operator {
  public:
    virtual ~Operator() = default;
    virtual Status run(PushTarget& target) = 0;
};

using OperatorPtr = std::unique_ptr<Operator>;

/// Builds the operator tree for a plan. `node` and `context` must outlive it.
OperatorPtr make_operator_tree(const PhysicalNode& node, ExecContext& context);

/// A target that passes each chunk to `Result<bool> push(Chunk&)`, which may need no more than the next row.
template <class Push>
class CallbackTarget final : public PushTarget {
  public:
    explicit CallbackTarget(Push push) : push_(std::move(push)) {}
    Result<bool> push(Chunk& chunk) override { return push_(chunk); }

  private:
    Push push_;
};

/// Like CallbackTarget, for a function that passes the rows on to `parent`, and so consumes as many as `parent`.
template <class Parent, class Push>
class TransformTarget final : public PushTarget {
  public:
    TransformTarget(const Parent& parent, Push push) : parent_(parent), push_(std::move(push)) {}
    Result<bool> push(Chunk& chunk) override { return push_(chunk); }
    std::uint64_t wanted() const override { return parent_.wanted(); }

  private:
    const Parent& parent_;
    Push push_;
};

/// Like TransformTarget, for a function that passes on exactly one row for each row. `Skip` is called like
/// PushTarget::skip().
template <class Push, class Skip>
class RowForRowTarget final : public PushTarget {
  public:
    RowForRowTarget(const PushTarget& parent, Push push, Skip skip)
        : parent_(parent), push_(std::move(push)), skip_(std::move(skip)) {}
    Result<bool> push(Chunk& chunk) override { return push_(chunk); }
    std::uint64_t wanted() const override { return parent_.wanted(); }
    std::size_t skip(std::size_t rows) override { return skip_(rows); }

  private:
    const PushTarget& parent_;
    Push push_;
    Skip skip_;
};

/// A target that passes all rows to `Status take(Chunk&)`.
template <class Take>
class CallbackSink final : public RowSink {
  public:
    explicit CallbackSink(Take take) : take_(std::move(take)) {}
    Result<bool> push(Chunk& chunk) override {
        TRY(take_(chunk));
        return true;
    }

  private:
    Take take_;
};

/// A target that stores all rows in memory.
class CollectTarget final : public RowSink {
  public:
    Result<bool> push(Chunk& chunk) override {
        rows += chunk.size;
        chunks.push_back(chunk);
        return true;
    }
    std::vector<Chunk> chunks;
    std::size_t rows = 0;
};

}  // namespace aerolith
