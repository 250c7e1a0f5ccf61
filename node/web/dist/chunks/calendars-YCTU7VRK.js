import{b as r,c as m}from"./chunk-UHR4OWD4.js";import"./chunk-DYZS7UK3.js";import"./chunk-IL57JYJM.js";import"./chunk-ULDWOJKL.js";export{r as Calendars,m as closedWords};
