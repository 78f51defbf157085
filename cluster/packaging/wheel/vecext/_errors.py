"""The errors of loading and searching."""


class InputError(ValueError):
    """A file, a table or an argument cannot be used. The text names the place and the value. Nothing was changed."""


class ModelError(RuntimeError):
    """A model gives no vectors. The text says why."""
