"""Typed tasks: functions of an application that @valstorm.task marks."""
