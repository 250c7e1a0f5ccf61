import{b as r,c as m,d as p,e as t,f as e}from"./chunk-YUPRUT64.js";import"./chunk-FW2DZ2SF.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
