import{b as r,c as m}from"./chunk-AINDEHYD.js";import"./chunk-DYZS7UK3.js";import"./chunk-J4N4I3QV.js";import"./chunk-HLTTCW2N.js";export{r as Calendars,m as closedWords};
