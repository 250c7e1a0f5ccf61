import{b as r,c as m}from"./chunk-KJIG6CHS.js";import"./chunk-SBOUUPKU.js";import"./chunk-H5D5BFF6.js";export{r as Calendars,m as closedWords};
