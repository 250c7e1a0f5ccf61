import{b as r,c as m}from"./chunk-BDMC727R.js";import"./chunk-ORPCHM47.js";import"./chunk-LGMJLG5H.js";export{r as Calendars,m as closedWords};
